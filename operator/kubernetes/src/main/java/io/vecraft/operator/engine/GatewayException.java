package io.vecraft.operator.engine;

/** A gateway that did not respond or refused a request. */
public final class GatewayException extends Exception {
  private static final long serialVersionUID = 1L;
  private final int status;
  private final String field;
  private final String code;

  /**
   * With the message of the gateway.
   *
   * @param status of HTTP; 0 when there was no response
   */
  public GatewayException(int status, String message) {
    this(status, message, "", "");
  }

  /**
   * With the message of the gateway.
   *
   * @param status of HTTP; 0 when there was no response
   * @param field refused field of the request; empty if unknown
   * @param code of the gateway's error; empty if unknown
   */
  GatewayException(int status, String message, String field, String code) {
    super(message);
    this.status = status;
    this.field = field;
    this.code = code;
  }

  /** Without a response. */
  public GatewayException(String message) {
    this(0, message);
  }

  /** The refused field of the request; empty if unknown. */
  public String field() {
    return field;
  }

  /** The code of the gateway's error; empty if unknown. */
  public String code() {
    return code;
  }

  /** Whether the gateways refused the key. */
  boolean isUnauthenticated() {
    return status == 401;
  }

  /** Whether the cluster responded that it cannot take the request now. */
  public boolean isBackPressure() {
    return status == 429;
  }

  /** Whether the cluster works on the request and needs longer than the caller has waited. */
  public boolean isLate() {
    return status == 504;
  }

  /** Whether the same request may succeed later. */
  public boolean isTransient() {
    return status == 0 || status == 429 || status >= 500;
  }
}
