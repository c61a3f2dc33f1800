package dev.topoxy.app.config.syntax;

/** Thrown after an error that keeps the rest of a file from being read. {@link ConfigErrors} has that error. */
public final class ConfigSyntaxException extends Exception {}
