/* redirections.c - see redirections.h. */
#include "frontends/cli/coordination/redirections.h"

#include "api/internal/run_sharing.h"
#include "base/os/this_process.h"

void redirections_note(struct redirections *out)
{
    for (int fd = 0; fd < STANDARD_STREAM_COUNT; fd++)
        out->files[fd] = st_stream_reopenable_path(fd);
}

void redirections_renew(struct cli *c, const struct redirections *noted)
{
    for (int fd = 0; c->s != NULL && fd < STANDARD_STREAM_COUNT; fd++) {
        const char *path = noted->files[fd].text;
        if (path[0] != '\0' && st_given_file_is_shared(c->s, path))
            st_stream_reopen(fd, path);
    }
}
