//! Deserialization helpers for members of JSON objects.

use serde::{Deserialize, Deserializer};

/// Deserializes an optional member. Null is rejected, because it could mean either "unset" or "leave unchanged".
pub(crate) fn given<'de, D: Deserializer<'de>, T: Deserialize<'de>>(deserializer: D) -> Result<Option<T>, D::Error> {
    T::deserialize(deserializer).map(Some)
}
