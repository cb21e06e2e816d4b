//! `/iam/aup…`: the acceptable use policy (AUP) and its signatures.

mod policy;
mod signature;
mod view;

#[cfg(test)]
mod tests;

use woad_http::IamError;
use woad_identity::lifecycle::aup::{AupError, SignAupError};
use woad_identity::{DomainError, UserId};

use crate::operation::{Operation, OperationTable};

const AUP_PATH: &str = "/iam/aup";
const OWN_SIGNATURE_PATH: &str = "/iam/aup/signature";
const SIGNATURE_PATH: &str = "/iam/aup/signature/{id}";

pub(crate) fn add_operations(table: OperationTable) -> OperationTable {
    table
        .with_public(&Operation::get(AUP_PATH, "Get the AUP"), policy::show)
        .with(&Operation::post(AUP_PATH, "Create the AUP, if the realm has none"), policy::create)
        .with(&Operation::patch(AUP_PATH, "Update the AUP, keeping existing signatures"), policy::update)
        .with(&Operation::delete(AUP_PATH, "Delete the AUP"), policy::remove)
        .with(&Operation::post("/iam/aup/touch", "Require all users to sign the AUP again immediately"), policy::touch)
        .with(&Operation::post(OWN_SIGNATURE_PATH, "Sign the AUP"), signature::sign)
        .with(&Operation::get(OWN_SIGNATURE_PATH, "Get your own AUP signature"), signature::show_own)
        .with(&Operation::get(SIGNATURE_PATH, "Get a user's AUP signature"), signature::show)
        .with(
            &Operation::patch(SIGNATURE_PATH, "Record an AUP signature on a user's behalf"),
            signature::sign_on_behalf,
        )
        .with(&Operation::delete(SIGNATURE_PATH, "Ask a user to sign the AUP again"), signature::request_signature)
}

/// Returns the 404 error for a realm without an AUP.
fn aup_not_defined() -> IamError {
    IamError::not_found("AUP is not defined for this organization")
}

fn map_aup_error(error: AupError) -> IamError {
    match error {
        AupError::NotFound => aup_not_defined(),
        AupError::Invalid(failure) => IamError::bad_request(format!("Invalid AUP: {failure}")),
        AupError::UpgradeNotFinalised => DomainError::from(error).into(),
    }
}

/// Returns the 404 error for an unknown user ID. INDIGO IAM words it differently here than elsewhere.
fn account_not_found(id: &str) -> IamError {
    IamError::not_found(format!("Account not found for id: {id}"))
}

fn map_signature_error(error: SignAupError, id: UserId) -> IamError {
    match error {
        SignAupError::AupNotFound => aup_not_defined(),
        SignAupError::UserNotFound => account_not_found(&id.to_string()),
        other => DomainError::from(other).into(),
    }
}
