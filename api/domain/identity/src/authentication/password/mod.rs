//! Passwords: argon2id hashes, and the policy that rejects weak passwords.

mod block_list;
mod hash;
mod imported_hash;
mod policy;
mod record;
mod set;
mod source_restriction;

pub use hash::{
    HashMemory, HashParams, InvalidHashError, MAX_PASSWORD_BYTES, PasswordHash, PasswordVerification, dummy_hash, hash,
    hash_in, is_same, verify, verify_in,
};
pub use policy::{PasswordError, check_policy};
pub use record::{PasswordRecord, Passwords, load_temporary_hash};
pub(crate) use record::{is_temporary, load_hash, purge, put, put_temporary, rehash};
pub(crate) use set::change;
pub use set::{RemovePasswordError, SetPasswordError, remove, set, set_temporary};
pub use source_restriction::{LocalPasswordError, find_forbidding_source};
