package io.vecraft.operator.etcd;

import java.util.List;

/**
 * Decides how a member that has lost its data returns, as a pure function of observed state.
 *
 * <ol>
 *   <li>Once all members of a new cluster are ready, or one of them reports that it has no data,
 *       members without data are refused ({@link MemberStart.Refuse}): none can start while the
 *       membership changes.
 *   <li>A member that was refused is removed from etcd and added again.
 *   <li>It starts with {@link MemberStart.Join}.
 *   <li>When it is ready, members without data are refused again.
 * </ol>
 *
 * A replacement needs a majority of ready members without the lost one. A member that is only away
 * reports nothing and stays. One member is replaced at a time; an etcd of one member never is. When
 * every member reports that it has no data, nothing is left to contradict: they create a new etcd.
 */
public final class MemberPlan {
  private MemberPlan() {}

  /** The next action. */
  public sealed interface Decision {}

  /** Nothing is due. */
  public record Nothing() implements Decision {}

  /**
   * Members without data start in another way.
   *
   * @param next how
   */
  public record Start(MemberStart next) implements Decision {}

  /**
   * A member is removed and added, and then joins.
   *
   * @param pod of the member
   */
  public record Replace(String pod) implements Decision {}

  /**
   * Decides.
   *
   * @param start how members start without data
   * @param replicas desired number of members
   * @param pods existing Pods
   */
  public static Decision of(MemberStart start, int replicas, List<MemberPod> pods) {
    if (start instanceof MemberStart.Refuse && areAllRefused(replicas, pods)) {
      return new Start(new MemberStart.Create());
    }
    return switch (start) {
      case MemberStart.Create() ->
          isComplete(replicas, pods)
                  || pods.stream().anyMatch(pod -> isReplaceable(pod, replicas, pods))
              ? new Start(new MemberStart.Refuse())
              : new Nothing();
      case MemberStart.Refuse() ->
          pods.stream()
              .filter(pod -> pod.state() == MemberPod.State.REFUSED)
              .filter(pod -> isReplaceable(pod, replicas, pods))
              .findFirst()
              .<Decision>map(pod -> new Replace(pod.name()))
              .orElseGet(Nothing::new);
      case MemberStart.Join(String joining) ->
          pods.stream().anyMatch(pod -> pod.name().equals(joining) && pod.ready())
              ? new Start(new MemberStart.Refuse())
              : new Nothing();
    };
  }

  private static boolean areAllRefused(int replicas, List<MemberPod> pods) {
    return replicas > 1
        && pods.stream().filter(pod -> pod.state() == MemberPod.State.REFUSED).count() == replicas;
  }

  private static boolean isComplete(int replicas, List<MemberPod> pods) {
    return replicas > 1 && pods.stream().filter(MemberPod::ready).count() == replicas;
  }

  private static boolean isReplaceable(MemberPod pod, int replicas, List<MemberPod> pods) {
    long ready = pods.stream().filter(other -> !other.equals(pod) && other.ready()).count();
    return pod.lost() && replicas > 1 && ready > replicas / 2;
  }
}
