/**
 * One scripted day of real applications, in which all that Topoxy says is held against the truth. {@link ScriptedDayIT}
 * is the script. The truth is in {@link Facts} and {@link TrueOffsets}. {@link Laws} forbids false answers, and {@link
 * Claim} demands the true ones.
 */
@NullMarked
package dev.topoxy.it.health.day;

import org.jspecify.annotations.NullMarked;
