/* git_markers.h - keeps the markers of a conflict out of the work that is handed in. */
#ifndef ST_GIT_MARKERS_H
#define ST_GIT_MARKERS_H

#include "base/git/git.h"

/* ST_CONFLICT, with the remedy in g->fault: `commit` would bring markers to `target`, in a file of the
 * work tree's last conflict. Other files may have such lines on purpose. */
enum st_code st_git_refuse_markers(struct st_git *g, const char *commit, const char *target);

#endif
