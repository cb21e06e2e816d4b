//! Streaming decryption.

use std::io::{self, BufRead, Read};

use aws_lc_rs::aead::{Aad, LessSafeKey};

use super::{AgeError, AgeIdentity, CHUNK_BYTES, ChunkPosition, TAG_BYTES, chunk_nonce, header, payload_cipher};

/// Reads the plaintext of an age file. It returns only authenticated bytes, and reports end of file only after the
/// file's last chunk.
pub(crate) struct Decryptor<R> {
    reader: R,
    key: LessSafeKey,
    /// The number of chunks read so far.
    counter: u64,
    sealed: Vec<u8>,
    plain: Vec<u8>,
    /// The number of bytes of `plain` already returned.
    consumed: usize,
    state: DecryptorState,
}

#[derive(Clone, Copy)]
enum DecryptorState {
    Reading,
    Finished,
    /// Further reads return the same error.
    Failed(AgeError),
}

impl<R: BufRead> Decryptor<R> {
    /// Reads the header. A format error is returned as an [`AgeError`] wrapped in the [`io::Error`].
    pub(crate) fn new(mut reader: R, identities: &[&AgeIdentity]) -> io::Result<Self> {
        let file_key = header::read(&mut reader, identities)?;
        let mut nonce = [0; 16];
        reader.read_exact(&mut nonce).map_err(|error| match error.kind() {
            io::ErrorKind::UnexpectedEof => AgeError::Truncated.into(),
            _ => error,
        })?;
        let key = payload_cipher(&file_key, &nonce).map_err(AgeError::from)?;
        let sealed = Vec::with_capacity(CHUNK_BYTES + TAG_BYTES);
        let plaintext = Vec::with_capacity(CHUNK_BYTES);
        Ok(Self { reader, key, counter: 0, sealed, plain: plaintext, consumed: 0, state: DecryptorState::Reading })
    }

    fn next_chunk(&mut self) -> io::Result<()> {
        self.sealed.clear();
        self.reader.by_ref().take((CHUNK_BYTES + TAG_BYTES) as u64).read_to_end(&mut self.sealed)?;
        let position = if self.reader.fill_buf()?.is_empty() { ChunkPosition::Last } else { ChunkPosition::NotLast };
        let result = self.decrypt_chunk(position);
        self.consumed = 0;
        self.state = match result {
            // Only an empty file ends with an empty chunk.
            Ok(()) if position == ChunkPosition::Last && self.plain.is_empty() && self.counter > 0 => {
                DecryptorState::Failed(AgeError::InvalidChunk)
            }
            Ok(()) if position == ChunkPosition::Last => DecryptorState::Finished,
            Ok(()) => DecryptorState::Reading,
            Err(error) => DecryptorState::Failed(error),
        };
        self.counter += 1;
        if let DecryptorState::Failed(error) = self.state {
            self.plain.clear();
            return Err(error.into());
        }
        Ok(())
    }

    fn decrypt_chunk(&mut self, position: ChunkPosition) -> Result<(), AgeError> {
        let length = self.sealed.len().checked_sub(TAG_BYTES).ok_or(AgeError::Truncated)?;
        let (text, tag) = self.sealed.split_at(length);
        self.plain.resize(length, 0);
        let mut try_open = |position| {
            let nonce = chunk_nonce(self.counter, position);
            self.key.open_separate_gather(nonce, Aad::empty(), text, tag, &mut self.plain).is_ok()
        };
        match (try_open(position), position) {
            (true, _) => Ok(()),
            // The chunk decrypts with the opposite last-chunk flag, so the file was truncated or extended.
            (false, ChunkPosition::Last) if try_open(ChunkPosition::NotLast) => Err(AgeError::Truncated),
            (false, ChunkPosition::NotLast) if try_open(ChunkPosition::Last) => Err(AgeError::TrailingData),
            (false, _) => Err(AgeError::InvalidChunk),
        }
    }
}

impl<R: BufRead> Read for Decryptor<R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        loop {
            let mut pending = self.plain.get(self.consumed..).unwrap_or_default();
            if !pending.is_empty() || buf.is_empty() {
                let count = pending.read(buf)?;
                self.consumed += count;
                return Ok(count);
            }
            match self.state {
                DecryptorState::Reading => self.next_chunk()?,
                DecryptorState::Finished => return Ok(0),
                DecryptorState::Failed(error) => return Err(error.into()),
            }
        }
    }
}
