package io.vecraft.edge.grpc;

import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.util.TimeoutMode;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.vecraft.common.Threads;
import io.vecraft.common.load.Claim;
import io.vecraft.edge.limits.InFlight;
import io.vecraft.edge.transport.ConnectionWatch;
import java.net.InetAddress;

/** What carries one call: Armeria, or the direct path. */
interface Transport {
  RequestHeaders headers();

  InetAddress client();

  /** After how long the call is cancelled; 0 for never. */
  long timeoutMs();

  /** Sets that time, counted from now. */
  void timeoutMs(long ms);

  /** Whether the call may continue on another thread. */
  boolean mayWait();

  /** Runs the action when the call is over, whether it was answered or not. */
  void whenOver(Runnable action);

  /** Ends the claim once the answer is sent, or the client has gone. */
  void carry(Claim claim, InFlight inFlight);

  /** The general path. */
  record General(ServiceRequestContext context) implements Transport {
    @Override
    public RequestHeaders headers() {
      return context.request().headers();
    }

    @Override
    public InetAddress client() {
      return context.clientAddress();
    }

    @Override
    public long timeoutMs() {
      return context.requestTimeoutMillis();
    }

    @Override
    public void timeoutMs(long ms) {
      if (ms == 0) {
        context.clearRequestTimeout();
      } else {
        context.setRequestTimeoutMillis(TimeoutMode.SET_FROM_NOW, ms);
      }
    }

    @Override
    public boolean mayWait() {
      return true;
    }

    @Override
    public void carry(Claim claim, InFlight inFlight) {
      ConnectionWatch.carry(context, claim, inFlight);
    }

    @Override
    public void whenOver(Runnable action) {
      Threads.whenDone(context.log().whenComplete(), (_, _) -> action.run());
    }
  }
}
