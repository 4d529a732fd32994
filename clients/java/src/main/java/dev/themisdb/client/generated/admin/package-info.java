// Generated from spec/ by `python -m tools.codegen`: do not edit.

/** The administrative methods of a database. */
@NullMarked
package dev.themisdb.client.generated.admin;

import org.jspecify.annotations.NullMarked;
