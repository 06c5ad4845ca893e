package io.vecraft.client;

import java.util.function.Consumer;

/**
 * How an upload is cut into requests. It holds no more than {@code concurrency + 1} batches in
 * memory.
 *
 * @param batchRecords the most records of one request, up to 10,000
 * @param batchBytes a request ends with the record that reaches this size, or with passages 256 KiB
 *     of text
 * @param concurrency the number of requests in flight
 * @param requestId begins the request ids of the batches. An upload that is repeated with the same
 *     one, the same records and the same batches writes nothing twice. If it is empty, each upload
 *     draws its own
 * @param onProgress is called after each batch, by one thread at a time
 */
public record UploadOptions(
    int batchRecords,
    long batchBytes,
    int concurrency,
    String requestId,
    Consumer<UploadReport> onProgress) {
  /** Refuses sizes below 1. */
  public UploadOptions {
    if (batchRecords < 1 || batchBytes < 1 || concurrency < 1) {
      throw Failure.invalid("options", "an upload needs sizes of 1 and more");
    }
    if (!requestId.isEmpty()) {
      Checks.requestId(requestId);
    }
  }

  /**
   * 1,000 records or 4 MiB to a request, 4 requests in flight, and a new request id for each
   * upload.
   */
  public static UploadOptions create() {
    return new UploadOptions(1_000, 4L << 20, 4, "", report -> {});
  }

  /** Changes the number of records of a request. */
  public UploadOptions batchRecords(int records) {
    return new UploadOptions(records, batchBytes, concurrency, requestId, onProgress);
  }

  /** Changes the size of a request. */
  public UploadOptions batchBytes(long bytes) {
    return new UploadOptions(batchRecords, bytes, concurrency, requestId, onProgress);
  }

  /** Changes the number of requests in flight. */
  public UploadOptions concurrency(int requests) {
    return new UploadOptions(batchRecords, batchBytes, requests, requestId, onProgress);
  }

  /** Names the upload. */
  public UploadOptions requestId(String id) {
    return new UploadOptions(batchRecords, batchBytes, concurrency, id, onProgress);
  }

  /** Sets what is called after each batch. */
  public UploadOptions onProgress(Consumer<UploadReport> listener) {
    return new UploadOptions(batchRecords, batchBytes, concurrency, requestId, listener);
  }
}
