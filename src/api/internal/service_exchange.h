/*
 * service_exchange.h - writes and reads the letters by which two copies bring each other up to date.
 *
 * Each letter says what its writer has. It may also carry what the reader lacks, according to the
 * reader's last letter. Letters may be lost, repeated or late. exchange_message.h has their format.
 *
 * One thread at a time may use an office and its contacts.
 */
#ifndef ST_SERVICE_EXCHANGE_H
#define ST_SERVICE_EXCHANGE_H

#include "base/os/fault.h"
#include "base/os/file_events.h"
#include "base/pure/buffer.h"
#include "strata.h"

/* This copy's side. It opens the state when it needs it, and again after an error. */
struct st_office;
/* What this copy knows of another one. */
struct st_contact;

/* strata_open() and strata_close(), which belong to a later folder. */
struct st_opener {
    int (*open)(const char *dir, const strata_options *options, strata **out, strata_error *error);
    void (*close)(strata *s);
};

/* Both return NULL if memory is short. The first borrows the path. */
struct st_office *st_office_new(const char *state_dir, struct st_opener opener);
struct st_contact *st_contact_new(void);
void st_office_free(struct st_office *o);
void st_contact_free(struct st_contact *c);

/* Lets `watch` report new records and heartbeats, and returns whether there are any since the last
 * call. `events`: the watch has reported something. Call it every ST_OFFICE_LOOK_MS. */
bool st_office_look(struct st_office *o, struct st_file_watch *watch, bool events);
#define ST_OFFICE_LOOK_MS 200

enum st_urgency {
    ST_LETTER_EMPTY,
    ST_LETTER_SECOND_HAND, /* the reader may be getting the same from its author */
    ST_LETTER_URGENT,
};

/* Appends a letter to *out. With `urgency` NULL, it only says what this copy has. */
[[nodiscard]] enum st_code st_letter_write(struct st_office *o, const struct st_contact *to,
                                           enum st_urgency *urgency, struct st_buf *out,
                                           struct st_fault *fault);
/* Receives what the letter carries, and updates the index. */
enum st_code st_letter_read(struct st_office *o, struct st_contact *from, struct st_str letter,
                            struct st_fault *fault);

struct st_contact_state {
    bool current;    /* its last delivery was all that it had for this copy */
    bool delivering; /* it has more */
    bool forked;     /* the two copies hold different branches of a log; no record passes */
};
struct st_contact_state st_contact_state(const struct st_contact *c);
/* The next notice for a person, or NULL; lent. */
const char *st_office_notice(struct st_office *o);

#endif
