package io.vecraft.crd.common;

import java.util.List;

/** The status of any resource. */
public interface HasConditions {
  List<ConditionState> conditions();
}
