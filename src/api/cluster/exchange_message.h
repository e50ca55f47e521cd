/*
 * exchange_message.h - the format of a letter. A line is a word and hexadecimal numbers. A reader
 * skips the words that it does not know, and further numbers.
 *
 *   strata-letter 1 WORKSPACE REPLICA OLD WHOLE
 *   has REPLICA EPOCH COUNTER CHECKSUM     the end of each log, sorted
 *   fork REPLICA EPOCH COUNTER CHECKSUM    the reader has this record, and the writer another one
 *   got MARK EXPECTS                       the last mark that it has read; whether it expects more
 *
 * OLD is a hash of the ends of all epochs but the last of each replica. If the reader's last letter
 * had the same hash, these ends are left out, and WHOLE is 0. A *delivery* goes on with:
 *
 *   mark MARK MORE                         how far it goes, and whether another one is due
 *   notes SIZE                             and so many bytes: exchange_notes.c
 *   parcel SIZE                            and so many bytes: engine/store/log/parcel.h
 *   file SIZE REPLICA EPOCH SEGMENT        and so many bytes: exchange_files.c
 */
#ifndef ST_EXCHANGE_LETTER_H
#define ST_EXCHANGE_LETTER_H

#include "engine/store/log/parcel.h"

/* How far a transfer of files has come. */
struct st_transfer_mark {
    uint64_t id;              /* 0: there is none */
    uint64_t size;            /* of all parts so far */
    uint64_t segment, offset; /* of the next part; segment 0: all is sent */
};

struct st_letter_mark {
    uint64_t office, notes; /* a random id, and the number of its last note */
    struct st_transfer_mark transfer;
};

struct st_letter {
    uint64_t workspace, old;
    bool whole, expects, delivery, more;
    struct st_log_ends ends;
    struct st_log_end fork; /* counter 0: none */
    struct st_letter_mark got, mark;
    struct st_str notes, parcel, file; /* borrowed */
    struct st_dot file_name;           /* a writer and a segment; replica 0: the snapshot */
};

void st_letter_format(const struct st_letter *l, struct st_buf *out);
/* ST_VERSION, ST_DAMAGED. The caller frees out->ends.list, also after an error. */
enum st_code st_letter_parse(struct st_str text, struct st_letter *out);

uint64_t st_old_ends_hash(const struct st_log_ends *ends);
/* Adds the ends that the letter leaves out. False: ours are not the same. */
bool st_letter_complete(struct st_letter *l, const struct st_log_ends *ours);

#endif
