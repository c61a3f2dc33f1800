/**
 * Holds what Topoxy says about more partitions and a switch of the protocol against real applications. These keep the
 * default client settings, and get distinct records all the time.
 *
 * <p>A {@link Shape} describes an application, and a {@link Pipeline} runs it with its {@link Feed}. The {@link PlanFollower}
 * takes the printed steps, and confirms what {@link Conditions} finds true. A {@link TwinTrial} does that beside an unchanged
 * twin, for a fixed case or one from the {@link CaseGenerator}.
 */
package dev.topoxy.testkit.topics;
