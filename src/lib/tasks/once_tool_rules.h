/* once_tool_rules.h - where the rules for once-only tools are stored. */
#ifndef ST_ONCE_TOOL_RULES_H
#define ST_ONCE_TOOL_RULES_H

#define ST_ONCE_TOOLS_ENTITY "strata:once-tools"

#endif
