package dev.topoxy.monitor.report.alert;

/** The result of sending one message to a webhook. */
public enum DeliveryResult {
    SENT,
    /** The receiver has responded with an error that a retry does not fix. */
    REJECTED,
    /** The queue was full. */
    DROPPED
}
