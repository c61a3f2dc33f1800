package dev.topoxy.monitor.report.alert;

/** What has become of a message. */
public enum Delivery {
    SENT,
    /** The receiver has responded with an error that a retry does not fix. */
    REJECTED,
    /** The queue was full. */
    DROPPED
}
