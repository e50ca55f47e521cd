/* interface.h - whether a text for an agent names MCP tools or commands. It usually knows only one kind. */
#ifndef ST_OUTPUT_INTERFACE_H
#define ST_OUTPUT_INTERFACE_H

enum out_interface { OUT_TOOLS, OUT_COMMANDS };

#endif
