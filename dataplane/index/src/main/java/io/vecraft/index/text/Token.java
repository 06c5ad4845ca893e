package io.vecraft.index.text;

/**
 * A term at its place in a text.
 *
 * @param position counts words from 0; an identifier has the position of its first part, and a pair
 *     that of its first character
 * @param start offset in UTF-16 units
 * @param end offset in UTF-16 units, exclusive
 */
public record Token(String term, int position, int start, int end) {}
