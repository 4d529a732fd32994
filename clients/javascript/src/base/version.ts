/** The version of this package. A test keeps it equal to that of package.json. */
export const VERSION = "0.9.0";
