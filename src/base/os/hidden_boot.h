/* hidden_boot.h - for a process whose sandbox hides the id of the boot. */
#ifndef ST_HIDDEN_BOOT_H
#define ST_HIDDEN_BOOT_H

#include <stdint.h>

/* Says which id other processes have for the running kernel. If this process cannot read the id,
 * clock_id() of st_env_posix() then names the clock as they do. Only the first call counts. */
void st_hidden_boot_learn(const uint8_t boot_id[16]);

#endif
