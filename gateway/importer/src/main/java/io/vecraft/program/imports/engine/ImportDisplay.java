package io.vecraft.program.imports.engine;

/** How an import shows its work to the user. The engine prints nothing itself. */
public interface ImportDisplay {
  /** The progress of one long step. It is called by many threads. */
  interface Counter extends AutoCloseable {
    /** Counts work of this run. */
    void add(long count);

    /** Counts work that an earlier run has done. */
    void skip(long count);

    @Override
    void close();
  }

  /**
   * Begins a step.
   *
   * @param what the plural of what is counted
   */
  Counter count(String what, long total);

  /** Shows one line about the work. */
  void note(String line);

  /** The id of a record as it can stand in a message, whatever its length and characters. */
  String printable(String id);
}
