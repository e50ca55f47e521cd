/*
 * git_machine.h - the number by which a state directory goes in a ledger on a Git remote.
 *
 * A directory keeps its number through restarts and changes of the host name, and a copy that can be
 * recognised gets another. Clones of a virtual machine cannot be, so an equal number proves nothing:
 * receipts.h has the evidence.
 */
#ifndef ST_GIT_MACHINE_H
#define ST_GIT_MACHINE_H

#include "engine/strong/ledger/shared_settings.h"

/* The file strong/run/.machine. It is lost together with the run files, and then the number changes. */
struct st_machine_record {
    uint64_t number;
    uint64_t former; /* its leases may be this directory's, but its runs may still live; 0: none */
    uint64_t since_ms; /* since when the number applies in this boot, on its clock */
    /* Where it was written. */
    uint64_t directory, boot, host;
};

/* The record that follows `stored`, which is all zeros if there is none. `now` has the circumstances, and
 * the numbers that a new directory takes. Pure. */
struct st_machine_record st_machine_record_next(struct st_machine_record stored,
                                                struct st_machine_record now);

/* If the record cannot be stored, the numbers only last until the circumstances change. */
struct st_machine_numbers st_git_machine_load(const struct st_file *f,
                                              const struct st_shared_settings *settings);

#endif
