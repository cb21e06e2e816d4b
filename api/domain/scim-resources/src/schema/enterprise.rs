//! The enterprise user extension (RFC 7643 §4.3).

use super::Schema;
use super::attribute::Attribute;

const MANAGER: [Attribute; 3] = [
    Attribute::string("value", "The manager's ID, either in this realm or in the provisioning client").case_exact(),
    Attribute::reference("$ref", &["User"], "The manager's URI, derived from the ID if that has Woad's ID format"),
    Attribute::string("displayName", "The manager's name, as supplied by the provisioning client"),
];

/// The schema of the enterprise user extension.
pub static ENTERPRISE_USER: Schema = Schema {
    id: "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User",
    name: "EnterpriseUser",
    description: "Employment details of a user",
    attributes: &[
        Attribute::string("employeeNumber", "The user's employee number"),
        Attribute::string("costCenter", "The user's cost centre"),
        Attribute::string("organization", "The user's organisation"),
        Attribute::string("division", "The user's division"),
        Attribute::string("department", "The user's department"),
        Attribute::complex("manager", &MANAGER, "The manager that the user reports to"),
    ],
};
