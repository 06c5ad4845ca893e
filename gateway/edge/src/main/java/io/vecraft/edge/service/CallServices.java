package io.vecraft.edge.service;

import io.vecraft.edge.call.CallFactory;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.SessionTokens;
import io.vecraft.edge.call.Traffic;

/** What every call passes, whatever it does: authentication, admission and the checks of fields. */
public record CallServices(
    CallFactory calls, Traffic traffic, Checks checks, SessionTokens tokens) {}
