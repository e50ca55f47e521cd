/* evidence.h - operations and kept output as JSON (docs/reference/json.md). */
#ifndef ST_OUTPUT_EVIDENCE_H
#define ST_OUTPUT_EVIDENCE_H

#include "actions/output/json.h"
#include "actions/output/print_lines.h"
#include "api/internal/job_evidence.h"
#include "engine/strong/rules/once_result.h"

json_t *out_json_base64(const void *bytes, size_t n); /* RFC 4648 */
/* Does not call the handle, so it suits a visitor. NULL: out of memory. */
/* Any bytes as a string; those that are not text become U+FFFD. */
json_t *out_json_repaired(struct st_str bytes);
/* False: the operation is not committed, or `strata once` did not run it. */
bool out_once_result(const strata_operation *o, struct st_once_result *out);
/* Whether the end of the result may be missing. Whatever shows such a result must say so. */
bool out_result_is_cut(const strata_operation *o);
#define OUT_RESULT_CUT "its result was too long, and this is only the beginning"
json_t *out_json_operation(const strata_operation *o);
json_t *out_json_command(const strata_command *k); /* of the ledger */

/* Adds job and job_pushed_at, if they are known. Takes and returns the object. */
json_t *out_with_job(json_t *object, struct st_job_evidence job);
/* Those members for people; "": the object has none. */
struct say_words out_job_words(const json_t *object);

/* Both add members to an object, and return a code of strata.h. */

/* To an operation: command, directory, task, asked_by, and its job. */
int out_add_description(strata *s, json_t *operation);
/* output, output_cut. A byte that is not text becomes U+FFFD. kind: STRATA_OUTPUT_... */
int out_add_output(strata *s, int kind, const char *name, json_t *object);

#endif
