package dev.torc.client;

import io.vertx.core.net.ClientSSLOptions;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The address that a user gives: {@code redis[s]://[user:password@]host[:port],...[/database]}.
 *
 * @param options with the user and the TLS of the address
 */
record ClusterAddress(List<Host> seeds, int database, TorcOptions options) {
  private static final int DEFAULT_PORT = 7001;
  private static final Pattern WHOLE = Pattern.compile("(?:(rediss?)://)?(?:([^/]*)@)?([^@/]+)(?:/(\\d|1[0-5])?)?");
  private static final Pattern HOST = Pattern.compile("(?:\\[([\\w:.%]+)]|([\\w.-]+))(?::(\\d{1,5}))?");

  record Host(String name, int port) {
    @Override
    public String toString() {
      return (name.contains(":") ? "[" + name + "]" : name) + ":" + port;
    }
  }

  static ClusterAddress parse(String text, TorcOptions given) {
    var whole = WHOLE.matcher(text);
    if (!whole.matches()) {
      throw refusal(text);
    }
    var seeds = new ArrayList<Host>();
    for (var part : whole.group(3).split(",", -1)) {
      var host = HOST.matcher(part.strip());
      int port = !host.matches() ? 0 : host.group(3) == null ? DEFAULT_PORT : Integer.parseInt(host.group(3));
      if (port < 1 || port > 65_535) {
        throw refusal(text);
      }
      seeds.add(new Host(host.group(1) == null ? host.group(2) : host.group(1), port));
    }
    var options = "rediss".equals(whole.group(1)) && given.tls == null ? given.withTls(new ClientSSLOptions()) : given;
    if (whole.group(2) != null && given.user.isEmpty() && given.password.isEmpty()) {
      var login = whole.group(2);
      int colon = login.indexOf(':');
      options = options.withUser(decoded(login.substring(0, Math.max(0, colon))), decoded(login.substring(colon + 1)));
    }
    return new ClusterAddress(List.copyOf(seeds), whole.group(4) == null ? 0 : Integer.parseInt(whole.group(4)),
        options);
  }

  private static String decoded(String text) {
    if (!text.replaceAll("%\\p{XDigit}{2}", "").matches("[^%]*")) {
      throw new IllegalArgumentException("a lone % in a user or a password is not allowed; write it as %25");
    }
    return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  private static IllegalArgumentException refusal(String text) {
    return new IllegalArgumentException("address = " + text.replaceFirst("(?s)^(\\w+://)?.*@", "$1***@")
        + " is not allowed; allowed: redis[s]://[user:password@]host[:port],...[/database from 0 to 15]");
  }
}
