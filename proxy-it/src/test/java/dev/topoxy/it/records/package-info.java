/** No record is lost or duplicated when responses get lost, or after a change that Topoxy calls safe. */
@NullMarked
package dev.topoxy.it.records;

import org.jspecify.annotations.NullMarked;
