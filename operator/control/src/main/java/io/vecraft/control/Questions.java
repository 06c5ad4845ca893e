package io.vecraft.control;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.vecraft.common.Threads;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks other processes at the same time, so that a pass waits only for the slowest. */
final class Questions {
  private static final Logger LOG = LoggerFactory.getLogger(Questions.class);

  private Questions() {}

  /** The answers by process, in the order of the questions, without the processes that fail. */
  static <K, T> Map<K, T> ask(Map<K, Callable<T>> questions) throws InterruptedException {
    Map<K, FutureTask<T>> asked = new LinkedHashMap<>();
    questions.forEach((process, question) -> asked.put(process, new FutureTask<>(question)));
    asked.forEach((process, task) -> Threads.start("ask-" + process, task));
    Map<K, T> answers = new LinkedHashMap<>();
    for (Map.Entry<K, FutureTask<T>> one : asked.entrySet()) {
      try {
        answers.put(one.getKey(), one.getValue().get());
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof StatusRuntimeException refusal)) {
          Threads.reportUnexpected("asking " + one.getKey(), e);
        } else if (refusal.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
          // A journal node opens its port before it has opened its partitions.
          LOG.info(
              "{} is starting, or runs an earlier release: {}", one.getKey(), refusal.getMessage());
        } else {
          LOG.debug("{} does not answer: {}", one.getKey(), refusal.getMessage());
        }
      }
    }
    return answers;
  }
}
