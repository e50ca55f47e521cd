/* shared_folders.c - see shared_folders.h. */
#include "frontends/cli/common/shared_folders.h"

#include "actions/machine/service_unit.h"
#include "api/internal/folder_owners.h"
#include "api/internal/front_links.h"
#include "frontends/cli/common/sync_unit.h"

#include <stdlib.h>

static void register_folder(const char *folder)
{
    char root[ST_PATH_SIZE];
    if (folder != NULL && st_real_path(folder, root) && st_has_workspace(root))
        st_shared_folder_register(root);
}

static void register_unit(void *c, const char *unit)
{
    register_folder(sync_unit_read(c, unit).dir);
}

void shared_folders_discover(struct cli *c)
{
    service_unit_each(UNIT_SYNC, register_unit, c);
    const char *home = getenv("HOME");
    if (home != NULL && st_root_has_links(st_path_in(home, ".claude").text))
        register_folder(st_path_in(home, ".claude").text);
}

struct folder_offer {
    struct cli *c;
    const char *used;
};

static void offer_folder(void *arg, const char *root)
{
    const struct folder_offer *offer = arg;
    struct cli *c = offer->c;
    const char *const command[] = {"strata", "-C", root, c->command->name, NULL};
    if (offer->used == NULL || strcmp(root, offer->used) != 0)
        cli_note(c, "this machine %sshares a folder; for that, run: %s",
                 offer->used != NULL ? "also " : "", cli_shell_line(c, command));
}

void shared_folders_offer(struct cli *c, const char *used)
{
    if (c->command == NULL || c->json || !(cli_is(c, "status") || cli_is(c, "pending")))
        return;

    shared_folders_discover(c);
    st_shared_folders_each(offer_folder, &(struct folder_offer){c, used});
}
