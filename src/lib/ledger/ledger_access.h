/* ledger_access.h - how the library opens, reads, writes and receives the ledger. */
#ifndef ST_LEDGER_ACCESS_H
#define ST_LEDGER_ACCESS_H

#include "ledger/ledger.h"
#include "lib/base/handle.h"

/* Leases and operations with a longer term would outlive any program. Milliseconds: 30 days. */
#define ST_TERM_MS_MAX (30ull * 24 * 3600 * 1000)

/* Opens the handle's ledger if needed; resets the arena. */
int st_lib_ledger_open(strata *s);
/* The same, but checks a name first. Errors call the name `what`. */
int st_lib_ledger_open_for(strata *s, const char *what, const char *name);
/* The same, but STRATA_READ_ONLY if the handle cannot write. */
int st_lib_ledger_open_writable(strata *s);
/* Sets the handle's error from the ledger's last fault. */
int st_lib_ledger_fault(strata *s);
/* st_ledger_submit() in the name of the handle's agent and incarnation. */
int st_lib_submit(strata *s, struct st_command *commands, size_t count,
                  struct st_ledger_result *results);
/* Begins a read of the open ledger. Pass the result of the read to st_lib_ledger_end(). */
int st_lib_ledger_begin(strata *s);
/* Opens it and begins to read. */
int st_lib_ledger_read(strata *s);
int st_lib_ledger_end(strata *s, enum st_code got);
/* STRATA_UNAVAILABLE, with a hint, if another copy decides. Call it outside a read. */
int st_lib_decides(strata *s);
/* Sets the error for an agent whose name a later registration has taken over. */
int st_lib_replaced(strata *s);
/* Checks evidence, a reason or a person's name. Errors call the text `what`. */
int st_lib_text_check(strata *s, const char *what, const char *text, bool needed);

/* Splits the ledger's name of a reservation into the pattern and *tree, the work tree's id. */
struct st_str st_reservation_pattern(struct st_str name, struct st_str *tree);
/* Milliseconds until the deadline; 0: there is none, or it has passed. */
uint64_t st_lib_deadline_left(strata *s, const struct st_deadline *newest,
                              const struct st_deadline *earlier);
/* Whether an executor may still be at work: its run file is held; without one, its term lasts. */
bool st_lib_alive(strata *s, uint64_t run, const struct st_deadline *newest,
                  const struct st_deadline *earlier);
/* Receives the ledger of another copy. A failure becomes a notice. `joined`: this copy was empty
 * before. */
void st_lib_ledger_merge(strata *s, const char *state_dir, bool joined);
/* The same for a directory that holds only `strong`, and is known to belong to this workspace. */
void st_lib_ledger_take(strata *s, const char *state_dir, bool joined);
/* Compares the ledger with a head that this copy has published (st_ledger_hold_to). Position 0: the
 * state is known to be restored. If the copy stops deciding, a notice says so. */
void st_lib_ledger_hold_to(strata *s, uint64_t generation, uint64_t position, const char *head);

#endif
