package dev.torc.verticles.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.joran.spi.JoranException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Messages and exceptions may contain the text of users, such as that of redis.log in a script. */
class TextLogTest {
  private static final String TEXT = "a\r\n2030-01-01 ERROR forged\u001b[2J\u2028z";

  private static List<String> lines(Throwable fault) throws JoranException {
    var context = new LoggerContext();
    var configurator = new JoranConfigurator();
    configurator.setContext(context);
    configurator.doConfigure(LogSettings.class.getResource("/logback.xml"));
    var root = context.getLogger("ROOT");
    var out = (OutputStreamAppender<ILoggingEvent>) root.getAppender("OUT");
    var event = new LoggingEvent("", root, Level.INFO, "a script says: {}", fault, new Object[] {TEXT});
    return new String(out.getEncoder().encode(event), UTF_8).lines().toList();
  }

  @Test
  void aMessageIsOneLineWithoutControlCharacters() throws JoranException {
    assertThat(lines(null)).singleElement().asString().endsWith(" a script says: a??2030-01-01 ERROR forged?[2J?z");
  }

  @Test
  void eachLineOfAnExceptionIsIndented() throws JoranException {
    var lines = lines(new IllegalStateException(TEXT, new IllegalArgumentException(TEXT)));

    assertThat(lines.subList(1, lines.size())).allMatch(line -> line.matches("\t+\\P{Cc}*"))
        .containsOnlyOnce("\tjava.lang.IllegalStateException: a?").anyMatch(line -> line.contains("TextLogTest"));
  }
}
