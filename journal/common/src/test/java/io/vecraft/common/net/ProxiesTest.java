package io.vecraft.common.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProxiesTest {
  private static Optional<Proxies.Route> route(Map<String, String> environment, String url) {
    return new Proxies(environment).route(URI.create(url));
  }

  @Test
  void theSchemeChoosesTheVariable() {
    var both = Map.of("HTTP_PROXY", "plain:1", "HTTPS_PROXY", "x:2", "https_proxy", "http://s:3/");
    assertThat(route(both, "http://s3.test").orElseThrow())
        .hasToString("the proxy plain:1 of HTTP_PROXY");
    assertThat(route(both, "https://s3.test").orElseThrow())
        .hasToString("the proxy s:3 of https_proxy");
    assertThat(route(Map.of("HTTP_PROXY", "plain:1"), "https://s3.test")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                  | localhost:9000       | true
          ''                  | 127.0.0.2            | true
          ''                  | [::1]:9000           | true
          ''                  | s3.corp.test         | false
          *                   | s3.corp.test         | true
          corp.test           | s3.corp.test         | true
          .corp.test          | corp.test            | true
          *.CORP.test         | S3.corp.test.        | true
          corp.test           | notcorp.test         | false
          a.test, corp.test   | s3.corp.test         | true
          corp.test:443       | s3.corp.test         | true
          corp.test:443       | s3.corp.test:9000    | false
          10.0.0.0/8          | 10.255.0.1           | true
          10.0.0.0/8          | 11.0.0.1             | false
          172.16.0.0/12       | 172.31.255.255       | true
          172.16.0.0/12       | 172.32.0.0           | false
          10.0.0.1/32         | 10.0.0.1             | true
          10.0.0.0/99         | 10.0.0.0             | false
          10.0.0.0/8          | s3.corp.test         | false
          nonsense/0          | s3.corp.test         | false
          0.1                 | 10.0.0.1             | false
          10.0.0.1:9000       | 10.0.0.1:9000        | true
          fd00::/8            | [fd12::1]            | true
          fd00::/8            | 10.0.0.1             | false
          fd12:0::1           | [fd12::1]:9000       | true
          [fd12::1]:9000      | [fd12::1]:9000       | true
          """)
  void whichHostsAreReachedDirectly(String exceptions, String host, boolean direct) {
    var environment = Map.of("HTTPS_PROXY", "proxy:3128", "NO_PROXY", exceptions);
    assertThat(route(environment, "https://" + host).isEmpty()).isEqualTo(direct);
  }

  @Test
  void thePasswordIsSentButNotShown() {
    Proxies.Route route =
        route(Map.of("HTTPS_PROXY", "http://ann:p%40ss@proxy"), "https://s3.test").orElseThrow();
    assertThat(route.authorization()).contains("Basic YW5uOnBAc3M=");
    assertThat(route).hasToString("the proxy proxy:80 of HTTPS_PROXY");
  }

  @ParameterizedTest
  @ValueSource(strings = {"socks5://proxy:1080", "two words", "proxy:99999", " "})
  void aValueThatNamesNoHttpProxyIsIgnored(String value) {
    assertThat(route(Map.of("HTTPS_PROXY", value), "https://s3.test")).isEmpty();
  }
}
