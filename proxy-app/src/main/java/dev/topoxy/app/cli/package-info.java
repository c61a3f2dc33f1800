/** The command line: options of the proxy, and commands that query a running proxy or the brokers. */
@NullMarked
package dev.topoxy.app.cli;

import org.jspecify.annotations.NullMarked;
