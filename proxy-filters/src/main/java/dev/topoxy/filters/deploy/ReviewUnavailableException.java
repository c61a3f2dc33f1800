package dev.topoxy.filters.deploy;

import dev.topoxy.filters.description.store.DescriptionStoreException;

/** Reports that a version cannot be reviewed now, because the description of the running one cannot be read. */
final class ReviewUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ReviewUnavailableException() {
        super(DescriptionStoreException.UNAVAILABLE, null, false, false);
    }
}
