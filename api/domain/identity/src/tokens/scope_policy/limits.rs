//! Limits on the number and size of policies. Every token for a user evaluates all policies that apply to that user.

/// Maximum number of policies per realm. All of them are read for each user token.
pub const MAX_POLICIES: usize = 1_000;
/// Maximum number of scopes per policy.
pub const MAX_POLICY_SCOPES: usize = 128;
/// Maximum size of a policy's scope in bytes, matching INDIGO IAM's database column.
pub const MAX_POLICY_SCOPE_BYTES: usize = 255;
/// Maximum length of a description in characters, matching INDIGO IAM's database column.
pub const MAX_DESCRIPTION: usize = 512;
/// Maximum number of regular expressions across all policies of a realm. Those that apply to a user are tried on each
/// scope of each of the user's tokens.
pub const MAX_PATTERNS: usize = 64;
/// Maximum size of a compiled regular expression in bytes. The cache of its automaton may take as much again.
pub(super) const MAX_COMPILED_PATTERN_BYTES: usize = 64 * 1024;
/// Maximum number of cached regular expressions: enough for four realms at their limit. At the maximum size they take
/// 16 MiB, plus as much again for the automata of each thread that uses them.
pub(super) const MAX_CACHED_PATTERNS: usize = 4 * MAX_PATTERNS;
/// Maximum nesting depth of groups in a regular expression, which bounds the depth of its parser.
pub(super) const MAX_PATTERN_DEPTH: u32 = 32;
