/**
 * The program {@code vecraft}, and its commands for collections, records and keys. The other
 * commands are in a package for each topic.
 *
 * <p>A command is a class that names its options and reads top to bottom; {@link
 * io.vecraft.program.rest.RestClient} does the calls and their retries, {@link
 * io.vecraft.program.cli.output.Output} what a person or a script gets to see.
 */
@NullMarked
package io.vecraft.program.cli;

import org.jspecify.annotations.NullMarked;
