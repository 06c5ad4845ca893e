/** Vecraft as an embedding store of LangChain4j. */
@NullMarked
package io.vecraft.langchain4j;

import org.jspecify.annotations.NullMarked;
