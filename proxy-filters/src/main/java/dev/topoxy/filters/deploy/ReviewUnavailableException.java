package dev.topoxy.filters.deploy;

import dev.topoxy.filters.description.store.DescriptionStoreException;

/**
 * Reports that a new version of an application cannot be reviewed now, because the description store or plugin cannot
 * return the topology description of the running version.
 */
final class ReviewUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ReviewUnavailableException() {
        super(DescriptionStoreException.UNAVAILABLE, null, false, false);
    }
}
