package io.tidemark.broker.core.mirror.driver;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class ShareProgressTest {
    /** The last reading had the start offset 200, and had found all records up to {@code known} finished. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # case                                   | known | start | lag | before | after | resumeAt | repeats
            nothing is left                          | 200   | 200   | 0   | 250    | 250   | 250      | 0
            records come during the reading          | 200   | 200   | 0   | 250    | 260   | 250      | 0
            the earlier end is unknown               | 200   | 200   | 0   | -1     | 250   | 200      | 0
            one record is left, anywhere             | 200   | 200   | 1   | 250    | 250   | 200      | 49
            the same under load                      | 200   | 200   | 1   | 250    | 260   | 200      | 59
            an idle group under load                 | 200   | 200   | 55  | 250    | 260   | 200      | 0
            the source tells no lag                  | 250   | 200   | -1  | 250    | 250   | 200      | 50
            no lag, and no record beyond the start   | 200   | 250   | -1  | 250    | 250   | 250      | 0
            new records after a lag of 0             | 250   | 200   | 10  | 260    | 260   | 250      | 0
            set back to the same start               | 250   | 200   | 50  | 250    | 250   | 200      | 0
            set back, and worked on with a gap       | 250   | 200   | 1   | 260    | 260   | 200      | 59
            set back to an earlier start             | 250   | 100   | 150 | 250    | 250   | 100      | 0
            the source has lost records              | 250   | 200   | 0   | -1     | 220   | 200      | 0
            """)
    void groupResumesOnlyBehindRecordsThatAreKnownToBeFinished(
            String name, long known, long start, long lag, long before, long after, long resumeAt, long repeats) {
        assertThat(new ShareProgress(200, known, 0).next(start, lag, before, after))
                .as(name)
                .isEqualTo(new ShareProgress(start, resumeAt, repeats));
    }
}
