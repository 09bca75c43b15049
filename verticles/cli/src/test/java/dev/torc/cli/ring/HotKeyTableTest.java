package dev.torc.cli.ring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HotKeyTableTest {
  @Test
  void eachKeyIsOneLineThatShowsItAsTheNodeQuotedIt() {
    assertThat(HotKeyTable.render("""
        # Hotkeys\r
        hotkey0:requests_per_second=12300,share=89.9,db=0,key="user:1"\r
        hotkey1:requests_per_second=400,share=2.9,db=15,key="a,key=\\"b\\"\\n"...\r
        """)).isEqualTo("""
        requests/s    share  db  key
             12300   89.9 %   0  "user:1"
               400    2.9 %  15  "a,key=\\"b\\"\\n"...
        """);
  }

  @Test
  void withoutAHotKeyItSaysSo() {
    assertThat(HotKeyTable.render("# Hotkeys\r\n"))
        .isEqualTo("In the last seconds, no key had 1 % of the requests to this node.\n");
  }

  @Test
  void aLineThatCouldControlTheTerminalIsNotPrinted() {
    assertThat(HotKeyTable.render("hotkey0:requests_per_second=1,share=2.0,db=0,key=\"\u001b[2J\"\r\n"))
        .doesNotContain("\u001b");
  }
}
