//! Passwords: argon2id hashes, and the policy that rejects weak passwords.

mod block_list;
mod first;
mod foreign;
mod hash;
mod policy;
mod record;
mod set;

pub use first::{LocalPasswordError, forbidden_by};
pub use hash::{
    HashMemory, HashParams, InvalidHash, MAX_PASSWORD_BYTES, PasswordHash, Verified, dummy, hash, hash_in, is_same,
    verify, verify_in,
};
pub use policy::{PasswordFault, check_policy};
pub use record::{Password, Passwords, temporary};
pub(crate) use record::{is_temporary, purge, put, rehash, stored, write};
pub(crate) use set::change;
pub use set::{NoPassword, SetPasswordError, remove, set, set_temporary};
