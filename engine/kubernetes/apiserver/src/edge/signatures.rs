//! Handshake signatures, which the verifiers of clients and of servers check in the same way.

/// Writes the methods that rustls's `ClientCertVerifier` and `ServerCertVerifier` have in common.
macro_rules! verify_signatures {
    () => {
        verify_signatures!(verify_tls12_signature);
        verify_signatures!(verify_tls13_signature);

        fn supported_verify_schemes(&self) -> Vec<rustls::SignatureScheme> {
            labkit_pki::tls::provider().signature_verification_algorithms.supported_schemes()
        }
    };
    ($method:ident) => {
        fn $method(
            &self,
            message: &[u8],
            certificate: &rustls::pki_types::CertificateDer<'_>,
            signature: &rustls::DigitallySignedStruct,
        ) -> Result<rustls::client::danger::HandshakeSignatureValid, rustls::Error> {
            let algorithms = labkit_pki::tls::provider().signature_verification_algorithms;
            rustls::crypto::$method(message, certificate, signature, &algorithms).or_else(|error| {
                let candidates = algorithms.mapping.iter().find(|(scheme, _)| *scheme == signature.scheme);
                let is_valid = $crate::auth::authn::client_certificate::version_1(certificate)
                    .zip(candidates)
                    .is_some_and(|(certificate, (_, candidates))| {
                        let key = &certificate.public_key().subject_public_key.data;
                        candidates
                            .iter()
                            .any(|one| one.verify_signature(key, message, signature.signature()).is_ok())
                    });
                if is_valid {
                    Ok(rustls::client::danger::HandshakeSignatureValid::assertion())
                } else {
                    Err(error)
                }
            })
        }
    };
}

pub(super) use verify_signatures;
