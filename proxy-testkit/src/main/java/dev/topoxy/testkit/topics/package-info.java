/**
 * Holds what Topoxy says about more partitions and a switch of the protocol against real applications. These keep the
 * default client settings, and get distinct records all the time.
 */
package dev.topoxy.testkit.topics;
