package dev.topoxy.filters.application;

/** The state of a group's topology description. */
public enum DescriptionState {
    STORED("its description is stored"),
    REFUSED("its description was rejected"),
    REQUESTED("a member has received a request for the description, but has not sent it yet"),
    NOT_REQUESTED("no member has received a request for the description yet"),
    PARTIAL("its clients are older than 4.4 and cannot send descriptions");

    private final String text;

    DescriptionState(String text) {
        this.text = text;
    }

    /** Returns the state as part of a sentence. */
    public String text() {
        return text;
    }
}
