/* kept_output.h - the files in <state>/output, for a redaction. */
#ifndef ST_KEPT_OUTPUT_H
#define ST_KEPT_OUTPUT_H

#include "engine/store/log/redaction.h"

/* st_redact_bytes() for the bytes of such a file. */
size_t st_output_redact(struct st_redactions *set, char *file, size_t size);

#endif
