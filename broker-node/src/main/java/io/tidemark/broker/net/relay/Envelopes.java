package io.tidemark.broker.net.relay;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.tidemark.broker.net.Caller;
import io.tidemark.broker.security.login.Principals;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EnvelopeRequest;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;

/**
 * Wraps a request and its {@link Caller} in Kafka's Envelope for {@link Relay}, and decodes the caller for
 * {@link Reception}. The principal field begins with the listener and its protocol; that listener's principal builder
 * encodes the rest.
 *
 * @param principals returns nothing for a plain listener
 */
public record Envelopes(Function<String, Optional<Principals>> principals) {
    public EnvelopeRequest wrap(Caller caller, ByteBuffer request) {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        out.writeUTF(caller.listener());
        out.writeUTF(caller.protocol().name());
        out.write(principals
                .apply(caller.listener())
                .map(own -> own.write(caller.principal()))
                .orElseGet(() -> new DefaultKafkaPrincipalBuilder(null, null).serialize(caller.principal())));
        return new EnvelopeRequest.Builder(
                        request, out.toByteArray(), caller.address().getAddress())
                .build();
    }

    Caller caller(EnvelopeRequest envelope) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(envelope.requestPrincipal()))) {
            String listener = in.readUTF();
            SecurityProtocol protocol = SecurityProtocol.forName(in.readUTF());
            byte[] written = in.readAllBytes();
            KafkaPrincipal principal = principals
                    .apply(listener)
                    .map(own -> own.read(written))
                    .orElseGet(() -> new DefaultKafkaPrincipalBuilder(null, null).deserialize(written));
            return new Caller(principal, InetAddress.getByAddress(envelope.clientAddress()), listener, protocol);
        } catch (IOException | RuntimeException e) {
            throw Errors.PRINCIPAL_DESERIALIZATION_FAILURE.exception();
        }
    }
}
