/* resolve_file.h - `resolve --file`: one answer for all conflicts in the text of a file. */
#ifndef ST_ACTIONS_RESOLVE_FILE_H
#define ST_ACTIONS_RESOLVE_FILE_H

#include "actions/dispatch/action.h"

/* Texts are borrowed. */
struct whole_file_answer {
    const char *path;
    const char *replica;  /* whose versions stay; NULL: the latest ones */
    const char *checksum; /* of the conflicts that the caller has seen; NULL: any */
};

/* Sets the result of the call. Returns a code. */
int resolve_file(struct action_call *call, const struct whole_file_answer *given);
void resolve_file_text(struct action_call *call, const struct whole_file_answer *answer);

/* Settling a conflict of Git's merge driver does not write the file. For such an attribute, a note says so. */
void resolve_note_if_merged(struct action_call *call, const char *attribute);

#endif
