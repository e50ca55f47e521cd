/* read_evidence.h - see read_evidence.c. */
#ifndef ST_READ_EVIDENCE_H
#define ST_READ_EVIDENCE_H

#include "api/files/decision/decision.h"

/* For an order with a guess: takes the older text as its base if the evidence allows that, and
 * otherwise sets `doubt` or `asks`. False: out of memory. */
bool st_decide_by_reads(const struct st_file_facts *file, struct st_file_order *order);
/* If Git has moved the base of the save away from the shown text, gives the order that base. Sets `doubt` if lines
 * are kept by a guess. False: out of memory. */
bool st_decide_by_git(const struct st_file_facts *file, struct st_file_order *order);

#endif
