/* forge_scripts.c - see forge_scripts.h. */
#include "runner/merge_queue/forge_scripts.h"

#include <string.h>

#include "runner/merge_queue/forges/script_texts.h"

const char *st_forge_script(const char *name)
{
    if (strcmp(name, "github") == 0)
        return github_script;
    if (strcmp(name, "gitea") == 0)
        return gitea_script;
    return NULL;
}
