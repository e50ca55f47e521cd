/*
 * env_linux_machine.h - the members of struct st_env that tell which boot and which disk this is.
 * See env.h.
 */
#ifndef ST_ENV_LINUX_MACHINE_H
#define ST_ENV_LINUX_MACHINE_H

#include <stdbool.h>
#include <stdint.h>

int st_machine_boot_id(void *ctx, uint8_t out[16]);
uint64_t st_machine_boot_time_us(void *ctx);
uint64_t st_machine_clock_id(void *ctx);
bool st_machine_volume_id(void *ctx, const char *dir, uint64_t *out);

#endif
