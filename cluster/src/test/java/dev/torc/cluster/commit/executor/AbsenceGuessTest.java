package dev.torc.cluster.commit.executor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AbsenceGuessTest {
  private final AbsenceGuess guess = new AbsenceGuess();

  @Test
  void itBeginsAfterSixteenFetchesInARowHaveFoundNothing() {
    assertThat(fetchesUntilItGuesses()).isEqualTo(16);
  }

  @Test
  void aKeyThatIsFoundEndsIt() {
    fetchesUntilItGuesses();
    guess.onFetched(false);

    assertThat(fetchesUntilItGuesses()).isEqualTo(16);
  }

  @Test
  void aWrongGuessEndsItForLonger() {
    fetchesUntilItGuesses();
    guess.onWrong();
    guess.onFetched(false);

    assertThat(fetchesUntilItGuesses()).isEqualTo(256);
  }

  private int fetchesUntilItGuesses() {
    int fetches = 0;
    for (; !guess.isWorthIt(); fetches++) {
      guess.onFetched(true);
    }
    return fetches;
  }
}
