package io.vecraft.storage.read;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.WireErrors;
import java.util.List;

/**
 * Refuses what only a later release knows: ignoring it would give a wrong answer. The code is
 * {@code unavailable}, so that the caller asks another process, which may be upgraded already.
 */
public final class OlderProcess {
  /** The subject of a refusal by code that both kinds of process run. */
  public static final String EITHER = "a query processor or storage node";

  /** With these words releases up to 38647442 refuse a later condition as the client's mistake. */
  private static final String LATER_FILTER = "the filter has a node of an unknown kind";

  private static final String OLDER = " is older than its caller and does not know ";

  private OlderProcess() {}

  /** The error of a process that was asked for something that it does not know. */
  public static VecraftException doesNotKnow(String process, String what) {
    return new VecraftException(
        ErrorCode.UNAVAILABLE,
        process + OLDER + what + "; repeat the request when all processes are upgraded");
  }

  /** Whether the error is such a refusal. Released processes mark it by its words alone. */
  public static boolean isRefusal(VecraftException e) {
    return e.code() == ErrorCode.UNAVAILABLE && e.reason().contains(OLDER);
  }

  /** The error of a failed read of another process, which may be too old for it. */
  public static VecraftException ofCall(
      StatusRuntimeException failure, MethodDescriptor<?, ?> method, String process) {
    if (LATER_FILTER.equals(failure.getStatus().getDescription())) {
      return doesNotKnow(process, "a condition of this filter");
    }
    return failure.getStatus().getCode() == Status.Code.UNIMPLEMENTED
        ? doesNotKnow(process, "the call " + method.getBareMethodName())
        : WireErrors.ofRead(failure, process);
  }

  /** Refuses unknown fields of the message itself, without reflection. */
  public static void refuseUnknownFields(String process, Message message) {
    if (!message.getUnknownFields().isEmpty()) {
      int number = message.getUnknownFields().asMap().keySet().iterator().next();
      throw doesNotKnow(
          process, "field " + number + " of " + message.getDescriptorForType().getName());
    }
  }

  /** Refuses unknown fields and enum values at any depth. It reads the message by reflection. */
  public static void refuseAnythingUnknown(String process, Message message) {
    refuseUnknownFields(process, message);
    message.getAllFields().values().forEach(value -> refuseUnknownValue(process, value));
  }

  private static void refuseUnknownValue(String process, Object value) {
    if (value instanceof List<?> values) {
      values.forEach(element -> refuseUnknownValue(process, element));
    } else if (value instanceof Message nested) {
      refuseAnythingUnknown(process, nested);
    } else if (value instanceof EnumValueDescriptor choice
        && choice.getType().findValueByNumber(choice.getNumber()) == null) {
      throw doesNotKnow(
          process, "value " + choice.getNumber() + " of " + choice.getType().getName());
    }
  }
}
