package io.vecraft.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.vecraft.edge.audit.AuditSettings;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.inference.model.LocalModels;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GatewayConfigTest {
  /** Every command copies the settings, so one that the copy omits would silently be ignored. */
  @Test
  void aCopyKeepsEverySetting() throws ReflectiveOperationException {
    GatewayConfig defaults = GatewayConfig.builder().build();
    RecordComponent[] settings = GatewayConfig.class.getRecordComponents();
    for (RecordComponent changed : settings) {
      var values = new Object[settings.length];
      for (int i = 0; i < values.length; i++) {
        Object value = settings[i].getAccessor().invoke(defaults);
        values[i] = settings[i] == changed ? otherThan(value) : value;
      }
      var config = (GatewayConfig) GatewayConfig.class.getConstructors()[0].newInstance(values);

      assertThat(config.toBuilder().build()).as(changed.getName()).isEqualTo(config);
    }
  }

  private static Object otherThan(Object value) {
    return switch (value) {
      case Boolean flag -> !flag;
      case Integer number -> number + 1;
      case Long number -> number + 1;
      case Duration time -> time.plusSeconds(1);
      case String _ -> "127.0.0.2";
      case List<?> _ -> List.of("other");
      case Optional<?> _ -> Optional.of("other");
      case Origins _ -> new Origins(List.of("https://app.example"));
      case LocalModels _ -> LocalModels.none();
      case Limits limits -> limits.with(Limit.CONNECTIONS, 1);
      case AuditSettings _ -> AuditSettings.READ_ONLY;
      default -> throw new AssertionError("add a case for " + value.getClass());
    };
  }

  @Test
  void keysAreOptionalOnlyOnALoopbackAddress() {
    assertThat(GatewayConfig.builder().host("::1").build().requireKeys()).isFalse();
    assertThat(GatewayConfig.builder().host("0.0.0.0").build().requireKeys()).isTrue();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> GatewayConfig.builder().host("0.0.0.0").requireKeys(false).build())
        .withMessage("API keys can be left out only on a loopback address, not on 0.0.0.0");
  }
}
