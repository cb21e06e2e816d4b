//! A single PATCH operation on one attribute.

use serde_json::Value;
use woad_scim_resources::filter::Filter;
use woad_scim_resources::path::AttributeSlot;
use woad_scim_resources::schema::Attribute;

/// The `op` of a PATCH operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PatchOpKind {
    /// Adds a value to a multi-valued attribute, or replaces the value of a single-valued one.
    Add,
    /// Removes values.
    Remove,
    /// Replaces values.
    Replace,
}

/// The attribute and values that an operation applies to.
#[derive(Clone, Debug)]
pub(crate) struct PatchTarget {
    /// The target attribute.
    pub(crate) slot: AttributeSlot,
    /// Selects values of the attribute; `None` selects all.
    pub(crate) filter: Option<Filter>,
    /// The sub-attribute of the selected values; `None` targets the values themselves.
    pub(crate) sub_attribute: Option<&'static Attribute>,
}

/// A PATCH operation on an attribute that clients may change.
#[derive(Clone, Debug)]
pub(crate) struct PatchOperation {
    pub(crate) op: PatchOpKind,
    pub(crate) target: PatchTarget,
    /// The value as it was sent, or `Null` if there is none.
    pub(crate) value: Value,
}
