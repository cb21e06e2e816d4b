//! The enterprise user extension (RFC 7643 §4.3).

use super::Schema;
use super::attribute::Attribute;

const MANAGER: [Attribute; 3] = [
    Attribute::string("value", "The manager's id: a person's here, or one that the provisioning client knows")
        .case_exact(),
    Attribute::reference("$ref", &["User"], "The manager's URI; made of the id, where that is like those made here"),
    Attribute::string("displayName", "The manager's name, as the provisioning client gives it"),
];

/// The schema of the enterprise user extension.
pub static ENTERPRISE_USER: Schema = Schema {
    id: "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User",
    name: "EnterpriseUser",
    description: "What an organisation knows of its people",
    attributes: &[
        Attribute::string("employeeNumber", "Their number in the organisation"),
        Attribute::string("costCenter", "The name of the cost centre"),
        Attribute::string("organization", "The name of the organisation"),
        Attribute::string("division", "The name of the division"),
        Attribute::string("department", "The name of the department"),
        Attribute::complex("manager", &MANAGER, "Their manager"),
    ],
};
