//! Tests against another implementation of the format: `pyrage` for Python, listed in `tests/requirements.txt`.

use std::fs;
use std::io::{Read as _, Write as _};
use std::process::Command;

use super::*;

/// Decrypts the file `ours` with the key in its first argument, and encrypts the plaintext again for the recipient in
/// its second.
const SCRIPT: &str = "
import sys, pyrage
identity = pyrage.x25519.Identity.from_str(sys.argv[1])
recipient = pyrage.x25519.Recipient.from_str(sys.argv[2])
assert str(identity.to_public()) == sys.argv[2]
plain = pyrage.decrypt(open('ours', 'rb').read(), [identity])
open('theirs', 'wb').write(pyrage.encrypt(plain, [pyrage.x25519.Identity.generate().to_public(), recipient]))
";

#[test]
fn files_are_interoperable_with_pyrage() {
    let Some(python) = std::env::var_os("WOAD_PYTHON") else {
        assert!(std::env::var_os("WOAD_REQUIRE_ALL").is_none_or(|value| value != "1"), "WOAD_PYTHON is not set");
        eprintln!("not exercised: WOAD_PYTHON names no Python with pyrage");
        return;
    };
    let dir = tempfile::tempdir().unwrap();
    let identity = AgeIdentity::new(Zeroizing::new([42; 32])).unwrap();
    let other = AgeIdentity::new(Zeroizing::new([43; 32])).unwrap();
    for length in [0, 5, CHUNK_BYTES, 2 * CHUNK_BYTES + 1] {
        let plaintext: Vec<u8> = (0..length).map(|offset| offset.to_le_bytes()[0]).collect();
        let ours = fs::File::create(dir.path().join("ours")).unwrap();
        let mut ours = Encryptor::new(ours, &[other.recipient(), identity.recipient()]).unwrap();
        ours.write_all(&plaintext).unwrap();
        ours.finish().unwrap();
        let secret = identity.to_secret_string();
        let recipient = identity.recipient().to_string();
        let arguments = ["-c", SCRIPT, secret.as_str(), &recipient];
        assert!(Command::new(&python).args(arguments).current_dir(dir.path()).status().unwrap().success());

        let theirs = fs::read(dir.path().join("theirs")).unwrap();
        let mut decrypted = Vec::new();
        Decryptor::new(theirs.as_slice(), &[&other, &identity]).unwrap().read_to_end(&mut decrypted).unwrap();
        assert_eq!(decrypted, plaintext);
    }
}
