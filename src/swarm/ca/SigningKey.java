package swarm.ca;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.interfaces.ECKey;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;

/// A private key on the curve P-256 with its public key. Only this class creates signatures.
/// Departs: Docker also accepts other curves and RSA. They are rejected here, because with one type
/// of key nothing has to be negotiated.
///
/// The stored form is PKCS#8 that ends with the public key, a point of the curve. Thus a
/// key is matched to its certificate by comparing public keys. (RFC 5208, RFC 5915;
/// RFC 5480 §2.2 on points)
public record SigningKey(PrivateKey privateKey, PublicKey publicKey) {
    /// ECDSA with SHA-256.
    static final String SIGNATURE = "1.2.840.10045.4.3.2";

    private static final String ALGORITHM = "30{ 06{2a8648ce3d0201} 06{2a8648ce3d030107} }";
    private static final int NUMBER_BITS = 256;
    private static final int POINT_OCTETS = 1 + 2 * NUMBER_BITS / 8;
    /// Octets before a signature in its bit string: tag, length, a zero.
    private static final int BITS_HEAD = 3;

    /// Generates a key. The same state of the generator gives the same key.
    public static SigningKey generate(SecureRandom random) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"), random);
            KeyPair pair = generator.generateKeyPair();
            return new SigningKey(pair.getPrivate(), pair.getPublic());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot make P-256 keys", e);
        }
    }

    /// Decodes the stored form, which must not be encrypted.
    public static SigningKey fromPem(String pem) throws MalformedException {
        byte[] file = Pem.decode(Pem.KEY, pem);
        try {
            return new SigningKey(
                    KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(file)),
                    readOpen(publicKeyAtEnd(file)));
        } catch (GeneralSecurityException e) {
            throw new MalformedException("a private key of another kind than ECDSA on P-256, or "
                    + "without its public half, which `openssl pkey` adds");
        }
    }

    /// Decodes the key of a certificate from PKCS #8 or SEC 1. Only the secret number is read,
    /// because curve and point are optional and have several forms. A signature shows that it fits.
    public static SigningKey of(Certificate owner, String pem, SecureRandom random)
            throws MalformedException {
        if (pem.contains("ENCRYPTED")) {
            throw new MalformedException("the key is encrypted; decrypt it with `openssl pkey`");
        }
        SigningKey key;
        boolean fits;
        try {
            byte[] sec1 = pem.contains("EC " + Pem.KEY) ? Pem.decode("EC " + Pem.KEY, pem)
                    : Der.part(Der.part(Pem.decode(Pem.KEY, pem), 2), 0);
            BigInteger number = new BigInteger(1, Der.content(Der.part(sec1, 1)).orElseThrow());
            ECParameterSpec curve = ((ECKey) owner.publicKey()).getParams();
            if (number.signum() == 0 || number.compareTo(curve.getOrder()) >= 0) {
                throw new MalformedException("a number outside the curve's range");
            }
            key = new SigningKey(KeyFactory.getInstance("EC")
                    .generatePrivate(new ECPrivateKeySpec(number, curve)), owner.publicKey());
            byte[] probe = Der.of("30{}");
            fits = verifies(key.publicKey, probe, key.signed(probe, random));
        } catch (GeneralSecurityException e) {
            throw new MalformedException("the key is not a private key of ECDSA on P-256 in PEM");
        }
        if (!fits) {
            throw new MalformedException("the key does not belong to the certificate");
        }
        return key;
    }

    /// Returns the SubjectPublicKeyInfo of the point with which the octets end.
    private static byte[] publicKeyAtEnd(byte[] der) {
        return Der.of("30{" + ALGORITHM + "03{00?} }", last(POINT_OCTETS, der));
    }

    /// Decodes a public key from a SubjectPublicKeyInfo.
    static PublicKey readOpen(byte[] der) throws GeneralSecurityException {
        return KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(der));
    }

    /// Whether a public key is on P-256.
    static boolean ofOurKind(PublicKey key) {
        return Arrays.equals(key.getEncoded(), publicKeyAtEnd(key.getEncoded()));
    }

    /// Returns the usual identifier of a key, a digest of its point. It proves
    /// nothing. (RFC 5280 §4.2.1.2)
    static byte[] id(PublicKey key) {
        return digest("SHA-1", last(POINT_OCTETS, key.getEncoded()));
    }

    private static byte[] last(int count, byte[] octets) {
        return Arrays.copyOfRange(octets, Math.max(0, octets.length - count), octets.length);
    }

    public static byte[] digest(String algorithm, byte[] data) {
        try {
            return MessageDigest.getInstance(algorithm).digest(data);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no " + algorithm, e);
        }
    }

    /// Returns the stored form, which must be kept secret.
    public String pem() {
        BigInteger number = ((ECPrivateKey) privateKey).getS().setBit(NUMBER_BITS);
        return Pem.encode(Pem.KEY, Der.of(
                "30{ 02{00}" + ALGORITHM + "04{ 30{ 02{01} 04{?} a1{ 03{00?} } } } }",
                last(NUMBER_BITS / 8, number.toByteArray()),
                last(POINT_OCTETS, publicKey.getEncoded())));
    }

    /// Returns the data followed by its signature. Certificates and requests
    /// for them have this form.
    byte[] signed(byte[] what, SecureRandom random) {
        try {
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(privateKey, random);
            signature.update(what);
            return joined(what, signature.sign());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot sign with P-256", e);
        }
    }

    private static byte[] joined(byte[] what, byte[] signature) {
        return Der.of("30{ ? 30{ 06{2a8648ce3d040302} } 03{00?} }", what, signature);
    }

    /// Whether `signed` is `what` with a valid signature of this key.
    static boolean verifies(PublicKey key, byte[] what, byte[] signed)
            throws GeneralSecurityException {
        byte[] bits = Der.part(signed, 2);
        byte[] found = Arrays.copyOfRange(bits, Math.min(BITS_HEAD, bits.length), bits.length);
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initVerify(key);
        signature.update(what);
        return Arrays.equals(signed, joined(what, found)) && signature.verify(found);
    }

    @Override public String toString() {
        return "SigningKey[hidden]";
    }
}
