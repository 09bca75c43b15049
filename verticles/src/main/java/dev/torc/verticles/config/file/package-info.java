/**
 * The sources of the configuration: flags, environment variables, the file and the defaults. Files are in UTF-8. A key
 * that is misspelt or outside the block {@code torc} is refused.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.config.file.ConfigSources}, {@link dev.torc.verticles.config.file.Settings}.
 */
package dev.torc.verticles.config.file;
